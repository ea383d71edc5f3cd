package restow

import (
	"encoding/json"
	"net/http"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// Event is what a subscription receives.
type Event struct {
	Type      EventType
	Timestamp time.Time
	Data      struct{ Deployment, Plan, Job, Snapshot, Subscription string }
}

// VerifyEvent parses a raw request body. It fails if the event is forged or more than five minutes old.
func VerifyEvent(secret string, body []byte, headers http.Header) (*Event, error) {
	webhook, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		return nil, err
	}
	if err := webhook.Verify(body, headers); err != nil {
		return nil, err
	}
	var event Event
	if err := json.Unmarshal(body, &event); err != nil {
		return nil, err
	}
	return &event, nil
}
