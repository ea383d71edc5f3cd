// Plans the snapshot in the given file.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"

	restow "restow.dev/sdk"
)

func main() {
	var request restow.PlanRequest
	if err := json.Unmarshal(must(os.ReadFile(os.Args[1])), &request.Snapshot); err != nil {
		log.Fatal(err)
	}
	client := must(restow.New(restow.Config{}))
	cost := must(client.Plan(context.Background(), request)).Cost
	fmt.Println(cost.Before, "->", cost.After, cost.Currency, "per hour")
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
