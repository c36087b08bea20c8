// Increments a key exactly TIMES times: counter HOST:PORT,... KEY TIMES
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	kv "counter/flotilla/v1"
)

var final = map[string]bool{
	"INVALID_ARGUMENT": true, "SESSION_EXPIRED": true, "STALE": true,
	"UNAUTHENTICATED": true, "PERMISSION_DENIED": true,
}

// A writer makes one write at a time. After an error, the write has taken effect at most once.
type writer struct {
	nodes        []kv.KvClient
	session, seq uint64
	renewAt      time.Time
}

type refused struct{ *kv.Refusal }

func (r refused) Error() string { return r.Code.String() + ": " + r.Message }

func (w *writer) write(operation *kv.Operation) (outcome *kv.Outcome, err error) {
	if time.Now().After(w.renewAt) {
		if err := w.retry(w.openSession); err != nil {
			return nil, err
		}
	}
	w.seq++
	// The id is chosen once, before the retries.
	operation.Op = &kv.OpId{Session: w.session, Seq: w.seq, FirstIncomplete: w.seq}
	batch := &kv.BatchRequest{Operations: []*kv.Operation{operation}}
	err = w.retry(func(ctx context.Context, trailer grpc.CallOption) error {
		response, err := w.nodes[0].Execute(ctx, batch, trailer)
		if err != nil {
			return err
		}
		outcome = response.Outcomes[0]
		if refusal := outcome.GetRefusal(); refusal != nil {
			return refused{refusal}
		}
		return nil
	})
	return outcome, err
}

func (w *writer) openSession(ctx context.Context, trailer grpc.CallOption) error {
	asked := time.Now()
	opened, err := w.nodes[0].OpenSession(ctx, &kv.OpenSessionRequest{}, trailer)
	if err == nil {
		w.session, w.seq = opened.Session, 0
		w.renewAt = asked.Add(time.Duration(opened.RemainingNanos / 2))
	}
	return err
}

func (w *writer) retry(attempt func(context.Context, grpc.CallOption) error) error {
	deadline := time.Now().Add(time.Minute)
	for {
		var trailer metadata.MD
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		err := attempt(ctx, grpc.Trailer(&trailer))
		cancel()
		if err == nil {
			return nil
		}
		code := strings.Join(trailer.Get("flotilla-code"), "")
		if refusal, ok := err.(refused); ok {
			code = refusal.Code.String()
		}
		if final[code] || time.Now().After(deadline) {
			w.renewAt = time.Time{}
			return err
		}
		w.nodes = append(w.nodes[1:], w.nodes[0])
		time.Sleep(100 * time.Millisecond)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: counter HOST:PORT,... KEY TIMES")
	}
	var w writer
	for _, endpoint := range strings.Split(os.Args[1], ",") {
		w.nodes = append(w.nodes, kv.NewKvClient(must(grpc.Dial(endpoint, grpc.WithInsecure()))))
	}
	increment := &kv.IncrementRequest{Key: []byte(os.Args[2]), Delta: 1}
	for left := must(strconv.Atoi(os.Args[3])); left > 0; left-- {
		outcome := must(w.write(&kv.Operation{Request: &kv.Operation_Increment{Increment: increment}}))
		fmt.Println(outcome.GetIncrement().Value)
	}
}
