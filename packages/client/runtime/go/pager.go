package trustmonitor

import (
	"context"
	"io"
)

// Pager reads a list page by page.
type Pager[T any] struct {
	ctx     context.Context
	client  *Client
	request request
	entries []T
	isLast  bool
}

type page[T any] struct {
	Data       []T     `json:"data"`
	NextCursor *string `json:"nextCursor"`
}

func newPager[T any](ctx context.Context, c *Client, r request) *Pager[T] {
	return &Pager[T]{ctx: ctx, client: c, request: r}
}

// Next returns the next entry, and io.EOF after the last. After another error, call it again to retry.
func (p *Pager[T]) Next() (entry T, err error) {
	for len(p.entries) == 0 {
		if p.isLast {
			return entry, io.EOF
		}
		next, err := readJSON[page[T]](p.ctx, p.client, p.request)
		if err != nil {
			return entry, err
		}
		p.entries, p.isLast = next.Data, next.NextCursor == nil
		p.request.query["cursor"] = next.NextCursor
	}
	entry, p.entries = p.entries[0], p.entries[1:]
	return entry, nil
}
