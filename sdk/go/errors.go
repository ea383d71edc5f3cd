package restow

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

var errNotJSON = errors.New("restow: the response is not JSON; check the URL")

// APIError is an error response.
type APIError struct {
	Status int
	// Code is the problem type, such as "invalid-input", or "unknown" for a proxy's error page.
	Code      string
	Detail    string
	Errors    []InputError
	RequestID string
}

func (e *APIError) Error() string {
	return fmt.Sprintf("restow: %d %s: %s", e.Status, e.Code, e.Detail)
}

func readError(response *http.Response) *APIError {
	var problem struct {
		Type, Detail string
		Errors       []InputError
	}
	// Without a problem body, the status is all there is.
	_ = decode(response, &problem)
	_, code, _ := strings.Cut(problem.Type, "#")
	return &APIError{
		Status:    response.StatusCode,
		Code:      cmp.Or(code, "unknown"),
		Detail:    cmp.Or(problem.Detail, http.StatusText(response.StatusCode)),
		Errors:    problem.Errors,
		RequestID: response.Header.Get("Restow-Request-Id"),
	}
}

// JobFailedError reports a job that ended without a plan.
type JobFailedError struct {
	Job *Job
}

func (e *JobFailedError) Error() string {
	return fmt.Sprintf("restow: job %s %s without a plan", e.Job.Id, e.Job.State)
}
