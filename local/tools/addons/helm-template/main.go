// Renders a chart with Helm's own packages: helm-template FOLDER VERSION RELEASE NAMESPACE < VALUES.
// It prints a JSON object with the text of each template. All of Helm takes much longer to build.
package main

import (
	"encoding/json"
	"log"
	"os"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 5 {
		log.Fatal("usage: helm-template FOLDER VERSION RELEASE NAMESPACE < VALUES")
	}
	release := chartutil.ReleaseOptions{Name: os.Args[3], Namespace: os.Args[4], IsInstall: true}
	if err := render(os.Args[1], os.Args[2], release); err != nil {
		log.Fatal(err)
	}
}

func render(folder, version string, release chartutil.ReleaseOptions) error {
	var given map[string]any
	if err := json.NewDecoder(os.Stdin).Decode(&given); err != nil {
		return err
	}
	chart, err := loader.Load(folder)
	if err != nil {
		return err
	}
	// The source of a chart gets its version when it is published.
	chart.Metadata.Version, chart.Metadata.AppVersion = version, version
	values, err := chartutil.ToRenderValues(chart, given, release, nil) // checks the chart's schema
	if err != nil {
		return err
	}
	files, err := engine.Render(chart, values)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(files)
}
