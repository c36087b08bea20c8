// counter HOST:PORT,... KEY TIMES [LEASE]
//
// Increments KEY exactly TIMES times. One transaction then appends the sum to {KEY}/log and puts it
// into {KEY}/last, under the lease if one is given that was granted for KEY.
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

// Every other code is final. A failure without a code has not come from a node.
var retried = map[string]bool{
	"": true, "UNAVAILABLE": true, "BUSY": true, "NOT_LEADER": true, "WRONG_OWNER": true,
	"UNKNOWN": true, "UNKNOWN_OUTCOME": true, "NO_ANSWER": true,
}

// A writer makes one write at a time. After an error, the write has taken effect at most once.
type writer struct {
	nodes        []kv.KvClient
	session, seq uint64
	renewAt      time.Time
}

type refused struct{ *kv.Refusal }

func (r refused) code() string {
	if r.NoSpace {
		return "NO_SPACE"
	}
	return r.Code.String()
}

func (r refused) Error() string { return r.code() + ": " + r.Message }

func (w *writer) write(operation *kv.Operation) (outcome *kv.Outcome, err error) {
	// The id is chosen once, before the retries.
	if operation.Op, err = w.nextID(); err != nil {
		return nil, err
	}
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

func (w *writer) transact(request *kv.TransactRequest) (response *kv.TransactResponse, err error) {
	if request.Op, err = w.nextID(); err != nil {
		return nil, err
	}
	err = w.retry(func(ctx context.Context, trailer grpc.CallOption) (err error) {
		response, err = w.nodes[0].Transact(ctx, request, trailer)
		return err
	})
	return response, err
}

func (w *writer) nextID() (*kv.OpId, error) {
	if time.Now().After(w.renewAt) {
		if err := w.retry(w.openSession); err != nil {
			return nil, err
		}
	}
	w.seq++
	return &kv.OpId{Session: w.session, Seq: w.seq, FirstIncomplete: w.seq}, nil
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
			code = refusal.code()
		}
		if !retried[code] || time.Now().After(deadline) {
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
	if len(os.Args) != 4 && len(os.Args) != 5 {
		log.Fatal("usage: counter HOST:PORT,... KEY TIMES [LEASE]")
	}
	var w writer
	for _, endpoint := range strings.Split(os.Args[1], ",") {
		w.nodes = append(w.nodes, kv.NewKvClient(must(grpc.Dial(endpoint, grpc.WithInsecure()))))
	}
	key, total := os.Args[2], "0"
	increment := &kv.IncrementRequest{Key: []byte(key), Delta: 1}
	for left := must(strconv.Atoi(os.Args[3])); left > 0; left-- {
		outcome := must(w.write(&kv.Operation{Request: &kv.Operation_Increment{Increment: increment}}))
		total = fmt.Sprint(outcome.GetIncrement().Value)
		fmt.Println(total)
	}
	entry := &kv.Write{Key: []byte("{" + key + "}/log"), Change: &kv.Write_Append{Append: []byte(total + " ")}}
	last := &kv.Write{Key: []byte("{" + key + "}/last"), Change: &kv.Write_Put{Put: []byte(total)}}
	if len(os.Args) == 5 {
		lease := &kv.LeaseId{Key: []byte(key), Id: must(strconv.ParseInt(os.Args[4], 10, 64))}
		last.Expiry = &kv.Expiry{When: &kv.Expiry_Lease{Lease: lease}}
	}
	must(w.transact(&kv.TransactRequest{Then: []*kv.Write{entry, last}}))
}
