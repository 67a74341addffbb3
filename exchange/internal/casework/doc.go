// Package casework is the domain of applications, from their consent sheets to their closing.
//
// It registers the legal bases, requests every material, prefills the form, and coordinates the departments of a joint
// case; see DESIGN.md. It also owns the published matter definitions (definition).
//
// It may import these domains: core, privacy. assemble.NewCasework wires it into a node.
package casework
