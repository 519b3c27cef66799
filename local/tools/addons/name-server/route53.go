package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/route53"
	"github.com/aws/smithy-go/transport/http"
	"github.com/miekg/dns"
)

func route53Records(ctx context.Context, endpoint, account string) (records []dns.RR, _ error) {
	client := route53.New(route53.Options{
		BaseEndpoint: &endpoint,
		Region:       "us-east-1",
		Credentials:  credentials.NewStaticCredentialsProvider("local", "local", ""),
		HTTPClient:   httpClient,
	}, route53.WithAPIOptions(http.SetHeaderValue("x-moto-account-id", account)))
	zones, err := client.ListHostedZones(ctx, nil)
	if err != nil {
		return nil, err
	}
	for _, zone := range zones.HostedZones {
		if zone.Config != nil && zone.Config.PrivateZone {
			continue
		}
		input := &route53.ListResourceRecordSetsInput{HostedZoneId: zone.Id}
		for pages := route53.NewListResourceRecordSetsPaginator(client, input); pages.HasMorePages(); {
			page, err := pages.NextPage(ctx)
			if err != nil {
				return nil, err
			}
			for _, set := range page.ResourceRecordSets {
				name := dns.CanonicalName(strings.ReplaceAll(*set.Name, `\052`, "*"))
				for _, value := range set.ResourceRecords {
					record, err := dns.NewRR(fmt.Sprintf("%s 1 IN %s %s", name, set.Type, *value.Value))
					if err != nil {
						return nil, err
					}
					records = append(records, record)
				}
			}
		}
	}
	return records, nil
}
