package normalize

import "maps"

// DeleteNulls removes the null fields of every object in decoded JSON, because the API reads them as absent.
func DeleteNulls(tree any) {
	switch tree := tree.(type) {
	case map[string]any:
		maps.DeleteFunc(tree, func(_ string, v any) bool {
			DeleteNulls(v)
			return v == nil
		})
	case []any:
		for _, v := range tree {
			DeleteNulls(v)
		}
	}
}
