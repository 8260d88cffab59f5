package trustmonitor

import "encoding/json"

// Ptr returns a pointer to value, for optional fields.
func Ptr[T any](value T) *T { return &value }

// Nullable is a field that is absent (the zero value), null, or set. It is a slice so that omitempty applies.
type Nullable[T any] []*T

// Set returns a field with a value.
func Set[T any](value T) Nullable[T] { return Nullable[T]{&value} }

// Null returns an explicit null, which removes the field in a patch.
func Null[T any]() Nullable[T] { return Nullable[T]{nil} }

// Get returns nil if the field is absent or null.
func (n Nullable[T]) Get() *T {
	if len(n) == 0 {
		return nil
	}
	return n[0]
}

func (n Nullable[T]) MarshalJSON() ([]byte, error) { return json.Marshal(n.Get()) }

func (n *Nullable[T]) UnmarshalJSON(data []byte) error {
	*n = Null[T]()
	return json.Unmarshal(data, &(*n)[0])
}

// only returns the parameters of a call, which may have none.
func only[T any](given []T) (params T) {
	if len(given) > 0 {
		params = given[0]
	}
	return params
}
