package restow

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// Decimal is an exact amount such as "0.192" or "16Gi". It also decodes from a JSON number.
type Decimal string

// UnmarshalJSON implements json.Unmarshaler.
func (d *Decimal) UnmarshalJSON(data []byte) error {
	number, err := strconv.ParseFloat(string(data), 64)
	switch {
	case err != nil:
		return json.Unmarshal(data, (*string)(d))
	case bytes.ContainsAny(data, "eE"):
		// As a string, money takes no exponent.
		*d = Decimal(strconv.FormatFloat(number, 'f', -1, 64))
	default:
		*d = Decimal(data)
	}
	return nil
}
