# An S3 server for a trial, with the keys of the Secret bucket-keys. Only its S3 port is open to other pods.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: seaweedfs, namespace: storage}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 10Gi}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: seaweedfs, namespace: storage}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: seaweedfs}
  template:
    metadata:
      labels: {app: seaweedfs}
    spec:
      containers:
        - name: seaweedfs
          image: chrislusf/seaweedfs:4.18
          command: [/usr/bin/weed, server] # the image's own script would reserve 1 GiB for each volume
          args:
            - -dir=/data
            - -ip=127.0.0.1
            - -master.telemetry=false
            - -master.volumeSizeLimitMB=64
            - -volume.max=100
            - -s3
            - -s3.ip.bind=0.0.0.0
            - -s3.port.iceberg=0
          envFrom:
            - secretRef: {name: bucket-keys}
          readinessProbe:
            httpGet: {path: /healthz, port: 8333}
            periodSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: seaweedfs}
---
apiVersion: v1
kind: Service
metadata: {name: seaweedfs, namespace: storage}
spec:
  type: NodePort
  selector: {app: seaweedfs}
  ports:
    - {port: 8333, nodePort: 30333}
