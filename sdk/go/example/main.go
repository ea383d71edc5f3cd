// Plans the dump in the first file with the prices in the second.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	restow "restow.dev/sdk"
)

func main() {
	client := must(restow.New(restow.Config{}))
	files := restow.Files{"dump": must(os.ReadFile(os.Args[1])), "prices": must(os.ReadFile(os.Args[2]))}
	plan := must(client.PlanFiles(context.Background(), files, restow.Settings{"scores": true}))
	fmt.Println("Saves", plan.Bill.Whole.Saved, plan.Cost.Currency, "per hour")
	for _, each := range plan.Scores.Replicas {
		fmt.Println(each.Replica, each.Nodes[0].Node, each.Nodes[0].Score)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
