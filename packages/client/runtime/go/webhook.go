package trustmonitor

import "encoding/json"

// ReadWebhook returns the notifications in the body of a webhook's request: one, or those of a group.
// Each is a pointer such as *WebhookIncident, or *map[string]any if this client does not know its type.
func ReadWebhook(body []byte) ([]any, error) {
	var head struct {
		Type   string            `json:"type"`
		Alerts []json.RawMessage `json:"alerts"`
	}
	if err := json.Unmarshal(body, &head); err != nil {
		return nil, err
	}
	if head.Type != "alerts.grouped" {
		notification := newNotification(head.Type)
		return []any{notification}, json.Unmarshal(body, notification)
	}
	var all []any
	for _, alert := range head.Alerts {
		some, err := ReadWebhook(alert)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}
