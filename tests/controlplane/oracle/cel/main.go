//go:build !kube1.35 && !kube1.36

// Evaluates device selectors as kube-scheduler does, for tests/conformance/cel.
//
// A question is a line: "shared" or "whole", then in hexadecimal the expression, the driver, and the
// type, name and value of each attribute, list item and capacity. The answer is a line too: "true",
// "false", "error: <text>" or "refused: <text>".
package main

import (
	"bufio"
	"context"
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
	"strings"

	resourceapi "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/dynamic-resource-allocation/cel"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readDevice(shared bool, driver string, leaves []string) cel.Device {
	device := resourceapi.Device{
		AllowMultipleAllocations: &shared,
		Attributes:               map[resourceapi.QualifiedName]resourceapi.DeviceAttribute{},
		Capacity:                 map[resourceapi.QualifiedName]resourceapi.DeviceCapacity{},
	}
	for ; len(leaves) > 0; leaves = leaves[3:] {
		name, text := resourceapi.QualifiedName(leaves[1]), leaves[2]
		list := device.Attributes[name]
		switch leaves[0] {
		case "bools":
			device.Attributes[name] = resourceapi.DeviceAttribute{BoolValues: append(list.BoolValues, text == "1")}
		case "ints":
			device.Attributes[name] = resourceapi.DeviceAttribute{IntValues: append(list.IntValues, must(strconv.ParseInt(text, 10, 64)))}
		case "strings":
			device.Attributes[name] = resourceapi.DeviceAttribute{StringValues: append(list.StringValues, text)}
		case "versions":
			device.Attributes[name] = resourceapi.DeviceAttribute{VersionValues: append(list.VersionValues, text)}
		case "bool":
			value := text == "1"
			device.Attributes[name] = resourceapi.DeviceAttribute{BoolValue: &value}
		case "int":
			value := must(strconv.ParseInt(text, 10, 64))
			device.Attributes[name] = resourceapi.DeviceAttribute{IntValue: &value}
		case "string":
			device.Attributes[name] = resourceapi.DeviceAttribute{StringValue: &text}
		case "version":
			device.Attributes[name] = resourceapi.DeviceAttribute{VersionValue: &text}
		case "capacity":
			// A scheduler reads the text that the API server writes.
			stored := resource.MustParse(text)
			device.Capacity[name] = resourceapi.DeviceCapacity{Value: resource.MustParse(stored.String())}
		}
	}
	return forSelectors(driver, device)
}

func answer(expression string, device cel.Device) (text string) {
	// cel-go's compiler panics on an optional item of type dyn. Its evaluator recovers by itself.
	defer func() {
		if reason := recover(); reason != nil {
			text = fmt.Sprint("refused: ", reason)
		}
	}()
	compiler := cel.GetCompiler(cel.Features{EnableConsumableCapacity: true, EnableListTypeAttributes: true})
	compiled := compiler.CompileCELExpression(expression, cel.Options{DisableCostEstimation: true})
	if compiled.Error != nil {
		return "refused: " + compiled.Error.Error()
	}
	matches, _, err := compiled.DeviceMatches(context.Background(), device)
	if err != nil {
		return "error: " + cel.EnhanceRuntimeError(err).Error()
	}
	return strconv.FormatBool(matches)
}

func main() {
	out := bufio.NewWriter(os.Stdout)
	defer out.Flush()
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		words := strings.Split(in.Text(), " ")
		for i := 1; i < len(words); i++ {
			words[i] = string(must(hex.DecodeString(words[i])))
		}
		text := answer(words[1], readDevice(words[0] == "shared", words[2], words[3:]))
		fmt.Fprintln(out, strings.ReplaceAll(text, "\n", "\x01"))
	}
}
