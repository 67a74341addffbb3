// Command xinqiao is a department's node and its tools.
package main

import "xinqiao/exchange/program"

func main() { program.Main() }
