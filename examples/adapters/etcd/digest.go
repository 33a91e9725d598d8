package main

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"reflect"
	"sort"
)

// The adapter fires timers by name, so the election timer is no state. The others hold none, or
// point to the disk again.
var omitted = map[string]bool{
	"randomizedElectionTimeout": true, "electionElapsed": true,
	"logger": true, "Mutex": true, "storage": true,
}

// The indexes of the fields that count, by type. Looking up a field's name is slow.
var fieldCache = map[reflect.Type][]int{}

// digestOf hashes everything that value reaches, private fields too. It knows nothing of Raft.
func digestOf(value any) string {
	sum := sha256.Sum256(encode(nil, reflect.ValueOf(value)))
	return hex.EncodeToString(sum[:16])
}

func fieldsOf(t reflect.Type) []int {
	fields, isKnown := fieldCache[t]
	if !isKnown {
		for i := 0; i < t.NumField(); i++ {
			if !omitted[t.Field(i).Name] {
				fields = append(fields, i)
			}
		}
		fieldCache[t] = fields
	}
	return fields
}

func encode(out []byte, v reflect.Value) []byte {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return append(out, 0)
		}
		return encode(append(out, 1), v.Elem())
	case reflect.Struct:
		for _, i := range fieldsOf(v.Type()) {
			out = encode(out, v.Field(i))
		}
		return out
	case reflect.String:
		return append(binary.AppendUvarint(out, uint64(v.Len())), v.String()...)
	case reflect.Slice, reflect.Array:
		out = binary.AppendUvarint(out, uint64(v.Len()))
		for i := 0; i < v.Len(); i++ {
			out = encode(out, v.Index(i))
		}
		return out
	case reflect.Map:
		pairs := []string{}
		for it := v.MapRange(); it.Next(); {
			pairs = append(pairs, string(encode(encode(nil, it.Key()), it.Value())))
		}
		sort.Strings(pairs)
		return encode(out, reflect.ValueOf(pairs))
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
