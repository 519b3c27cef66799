package main

import (
	"context"
	"fmt"

	"github.com/miekg/dns"
	"golang.org/x/oauth2"
	clouddns "google.golang.org/api/dns/v1"
	"google.golang.org/api/option"
)

func cloudDNSRecords(ctx context.Context, endpoint, project string) (records []dns.RR, _ error) {
	client := *httpClient
	client.Transport = &oauth2.Transport{Source: oauth2.StaticTokenSource(&oauth2.Token{AccessToken: "local"})}
	api, err := clouddns.NewService(ctx, option.WithEndpoint(endpoint), option.WithHTTPClient(&client))
	if err != nil {
		return nil, err
	}
	zones, err := api.ManagedZones.List(project).Do()
	if err != nil {
		return nil, err
	}
	add := func(page *clouddns.ResourceRecordSetsListResponse) error {
		for _, set := range page.Rrsets {
			for _, value := range set.Rrdatas {
				record, err := dns.NewRR(fmt.Sprintf("%s 1 IN %s %s", set.Name, set.Type, value))
				if err != nil {
					return err
				}
				records = append(records, record)
			}
		}
		return nil
	}
	for _, zone := range zones.ManagedZones {
		if zone.Visibility != "public" {
			continue
		}
		if err := api.ResourceRecordSets.List(project, zone.Name).Pages(ctx, add); err != nil {
			return nil, err
		}
	}
	return records, nil
}
