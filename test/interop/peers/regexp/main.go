// Reads patterns and texts as JSON, and prints a line for each pattern: "invalid", or 0 or 1 for each text.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
)

func main() {
	var input struct{ Patterns, Texts []string }
	if err := json.NewDecoder(os.Stdin).Decode(&input); err != nil {
		panic(err)
	}
	digits := map[bool]string{false: "0", true: "1"}
	for _, pattern := range input.Patterns {
		line := "invalid"
		if compiled, err := regexp.Compile(pattern); err == nil {
			line = ""
			for _, text := range input.Texts {
				line += digits[compiled.MatchString(text)]
			}
		}
		fmt.Println(line)
	}
}
