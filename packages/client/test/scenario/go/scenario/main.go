package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	tm "trustmonitor"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	ctx, id := context.Background(), os.Getenv("MONITOR")
	api := tm.Client{URL: os.Getenv("TM_URL"), Token: os.Getenv("TM_TOKEN")}

	listen := tm.StreamEventsParams{Monitor: &id, Type: &[]string{"incident.opened", "incident.resolved"}}
	live := tm.Client{URL: os.Getenv("BREAKING_URL"), Token: api.Token}
	events := must(live.StreamEvents(ctx, listen))
	made := must(api.CreateMonitor(ctx, tm.MonitorInput{
		ID:       &id,
		Name:     "Café",
		Group:    tm.Ptr("Shop"),
		URL:      tm.Ptr("https://shop.example/broken"),
		Interval: "1s",
		Timeout:  "1s",
		Alerts:   &[]tm.MonitorInputAlertsItem{},
		Confirm:  &tm.MonitorInputConfirm{Rounds: tm.Ptr[int64](1), After: "0s"},
	}, tm.CreateMonitorParams{}))
	fmt.Println("created", made.Name, made.Revision)
	opened := must(events.Next())
	events.Close()
	note := must(api.AckIncident(ctx, *opened.Incident, tm.IncidentAckInput{}, tm.AckIncidentParams{}))
	fmt.Println("acknowledged by", note.Actor)

	read := must(api.GetMonitor(ctx, id))
	fmt.Println("written back", must(api.ReplaceMonitor(ctx, id, read.Spec, tm.ReplaceMonitorParams{})).Revision)
	patch := tm.MonitorPatch{URL: tm.Set("https://shop.example/"), Group: tm.Null[string]()}
	fmt.Println("patched", must(api.UpdateMonitor(ctx, id, patch, tm.UpdateMonitorParams{IfMatch: tm.Ptr("*")})).Revision)

	listen.LastEventID = &events.LastEventID
	resumed := must(api.StreamEvents(ctx, listen))
	defer resumed.Close()
	fmt.Println(must(resumed.Next()).Type)

	page := must(api.ListMonitors(ctx, tm.ListMonitorsParams{Q: &id, Enabled: tm.Ptr(true), Limit: tm.Ptr[int64](1)}))
	fmt.Println("listed", page.Data[0].ID)
	agents, seen := api.ListAgentsAll(ctx, tm.ListAgentsParams{Limit: tm.Ptr[int64](1)}), map[string]bool{}
	for agent, err := agents.Next(); err != io.EOF; agent, err = agents.Next() {
		seen[must(agent, err).ID] = true
	}
	fmt.Println("paged", len(seen))
	notifications := must(tm.ReadWebhook([]byte(os.Getenv("WEBHOOK"))))
	first := notifications[0].(*tm.WebhookIncident)
	fmt.Println("notified", first.Type, first.Monitor.ID, len(notifications))
	var refused *tm.APIError
	if errors.As(api.DeleteMonitor(ctx, "none", tm.DeleteMonitorParams{}), &refused) {
		fmt.Println("refused", refused.Status, refused.Problem.Code)
	}
}
