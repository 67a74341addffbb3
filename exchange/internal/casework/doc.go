// Package casework is the domain of applications, from their consent sheets to their closing.
//
// Its Service registers the legal bases, requests every material and prefills the form. The packages below it have the
// stored case (casefile), the other departments of a joint case (joint), the service counter (counter) and the
// published matter definitions (definition); see DESIGN.md.
//
// It may import these domains: core, privacy. assemble.NewCasework wires it into a node.
package casework
