package restow

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"mime/multipart"
)

// Files holds files as they were saved, by their names in a form: dump or snapshot, prices, catalog, usage, add,
// network, config.
type Files map[string][]byte

// Settings holds planning settings by their names in a request, such as "maxMoves" or "scores".
type Settings map[string]any

// PlanFiles plans as a job and returns the final plan. settings may be nil.
func (r *Restow) PlanFiles(ctx context.Context, files Files, settings Settings) (*Plan, error) {
	contentType, body, err := encodeForm(files, settings)
	if err != nil {
		return nil, err
	}
	created, err := r.CreateJobWithBodyWithResponse(ctx, nil, contentType, body)
	if err != nil {
		return nil, err
	}
	return r.finalPlan(ctx, created, settings["scores"] == true)
}

func encodeForm(files Files, settings Settings) (string, *bytes.Buffer, error) {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, content := range files {
		part, err := form.CreateFormFile(name, name)
		if err == nil {
			_, err = part.Write(content)
		}
		if err != nil {
			return "", nil, err
		}
	}
	for name, value := range settings {
		text, err := settingText(value)
		if err == nil {
			err = form.WriteField(name, text)
		}
		if err != nil {
			return "", nil, fmt.Errorf("setting %s: %w", name, err)
		}
	}
	return form.FormDataContentType(), &body, form.Close()
}

// settingText returns JSON, but a string without its quotes.
func settingText(value any) (string, error) {
	encoded, err := json.Marshal(value)
	var text string
	if err == nil && json.Unmarshal(encoded, &text) == nil {
		return text, nil
	}
	return string(encoded), err
}
