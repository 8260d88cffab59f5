package trustmonitor

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"
)

const (
	reconnectAfter = 2 * time.Second
	// The server sends a comment every 15 seconds, so a longer silence means a dead connection.
	maxSilence = time.Minute
)

var (
	// ErrStreamEnded means that the token lost access.
	ErrStreamEnded = errors.New("the token may no longer listen")
	// ErrStreamReset means that missed events have expired: read the current state, then call Next again.
	ErrStreamReset = errors.New("missed events are no longer kept")
)

// Events is a stream that reconnects and replays what it missed. To resume it in another process, pass on LastEventID.
type Events[T any] struct {
	LastEventID string
	ctx         context.Context
	cancel      context.CancelFunc
	client      *Client
	request     request
	body        io.Closer
	lines       *bufio.Reader
}

func readEvents[T any](ctx context.Context, c *Client, r request) (*Events[T], error) {
	e := &Events[T]{client: c, request: r}
	e.ctx, e.cancel = context.WithCancel(ctx)
	if err := e.connect(); err != nil {
		e.cancel()
		return nil, err
	}
	return e, nil
}

// Close ends the stream, and a call of Next that waits.
func (e *Events[T]) Close() error {
	e.cancel()
	return nil
}

func (e *Events[T]) connect() error {
	response, err := e.client.send(e.ctx, e.request, "text/event-stream")
	if err != nil {
		return err
	}
	e.LastEventID = response.Header.Get("Last-Event-ID")
	e.body, e.lines = response.Body, bufio.NewReader(response.Body)
	return nil
}

// reconnect tries until it succeeds, the stream is closed, or the server refuses it permanently.
func (e *Events[T]) reconnect() error {
	e.body.Close()
	e.request.header["last-event-id"] = e.LastEventID
	for {
		select {
		case <-e.ctx.Done():
			return e.ctx.Err()
		case <-time.After(reconnectAfter):
		}
		err := e.connect()
		var refused *APIError
		if err == nil || errors.As(err, &refused) && refused.Status < 500 && refused.Status != http.StatusTooManyRequests {
			return err
		}
	}
}

func (e *Events[T]) readLine() (string, error) {
	body := e.body
	defer time.AfterFunc(maxSilence, func() { body.Close() }).Stop()
	return e.lines.ReadString('\n')
}

// Next waits for the next event.
func (e *Events[T]) Next() (event T, err error) {
	fields := map[string]string{}
	for {
		line, err := e.readLine()
		if err != nil {
			if err = e.reconnect(); err != nil {
				return event, err
			}
			fields = map[string]string{}
			continue
		}
		if name, value, isField := strings.Cut(line, ":"); isField {
			fields[name] = strings.TrimSpace(value)
			continue
		}
		if id, ok := fields["id"]; ok {
			e.LastEventID = id
		}
		switch {
		case fields["event"] == "stream.ended":
			return event, ErrStreamEnded
		case fields["event"] == "stream.reset":
			return event, ErrStreamReset
		case fields["data"] != "":
			err = json.Unmarshal([]byte(fields["data"]), &event)
			return event, err
		}
	}
}
