package main

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"reflect"
	"sort"
)

// Digester hashes everything that a value reaches, private fields too. It knows nothing of Raft.
type Digester struct {
	omitted map[string]bool
	// The indexes of the fields that count, by type. Looking up a field's name is slow.
	fields map[reflect.Type][]int
}

func NewDigester(omitted []string) *Digester {
	d := &Digester{map[string]bool{}, map[reflect.Type][]int{}}
	for _, name := range omitted {
		d.omitted[name] = true
	}
	return d
}

func (d *Digester) Of(value any) string {
	sum := sha256.Sum256(d.encode(nil, reflect.ValueOf(value)))
	return hex.EncodeToString(sum[:16])
}

func (d *Digester) fieldsOf(t reflect.Type) []int {
	fields, isKnown := d.fields[t]
	if !isKnown {
		for i := 0; i < t.NumField(); i++ {
			if !d.omitted[t.Field(i).Name] {
				fields = append(fields, i)
			}
		}
		d.fields[t] = fields
	}
	return fields
}

func (d *Digester) encode(out []byte, v reflect.Value) []byte {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return append(out, 0)
		}
		return d.encode(append(out, 1), v.Elem())
	case reflect.Struct:
		for _, i := range d.fieldsOf(v.Type()) {
			out = d.encode(out, v.Field(i))
		}
		return out
	case reflect.String:
		return append(binary.AppendUvarint(out, uint64(v.Len())), v.String()...)
	case reflect.Slice, reflect.Array:
		out = binary.AppendUvarint(out, uint64(v.Len()))
		for i := 0; i < v.Len(); i++ {
			out = d.encode(out, v.Index(i))
		}
		return out
	case reflect.Map:
		pairs := []string{}
		for it := v.MapRange(); it.Next(); {
			pairs = append(pairs, string(d.encode(d.encode(nil, it.Key()), it.Value())))
		}
		sort.Strings(pairs)
		return d.encode(out, reflect.ValueOf(pairs))
	case reflect.Func:
		return binary.AppendUvarint(out, uint64(v.Pointer()))
	case reflect.Bool:
		if v.Bool() {
			return append(out, 1)
		}
		return append(out, 0)
	}
	if v.CanUint() {
		return binary.AppendUvarint(out, v.Uint())
	}
	// This panics for any other kind, so no state is left out silently.
	return binary.AppendVarint(out, v.Int())
}
