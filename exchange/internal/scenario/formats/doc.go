// Package formats tests that no stored, signed or hashed format changes unnoticed.
//
// The test type-checks the module and follows each value that is encoded, stored, signed or hashed back to where it is
// made. It describes what it finds without the names of packages, types, constants or tagged fields, so code may move
// and be renamed. A new format fails the test, as a changed one does. The golden files in testdata are:
//
//   - records.txt: each kind of record, and the framing and value of each of its tables.
//   - structs.txt: each struct in CBOR or gob, or in JSON that is hashed, signed or stored in a record.
//   - constants.txt: the values of the enumerations in those structs.
//   - go-names.txt: the fields whose Go name is their key in any JSON or YAML.
//   - domains.txt: signature domains, purposes of keys and names of file formats.
//   - texts.txt: the expressions that make up stored keys and hashed or signed texts.
//
// In a struct, "1#" is the integer key 1, ".Name" is a key that is the field's Go name, and "@1a2b3c4d" is the struct
// with that hash. The comment on a line says where it was found, and is not compared.
//
// The test does not see in which order statements run, or what a hand-written encoder does with its fields. The format
// tests of each package hold those to real bytes; see package golden.
package formats
