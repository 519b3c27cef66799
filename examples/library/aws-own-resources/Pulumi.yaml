name: aws-own-resources
description: A deployment on AWS with your provider, VPC, key and DNS zone
runtime: python
