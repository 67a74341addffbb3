package api

import (
	"encoding/json"

	"xinqiao/exchange"
)

// CataloguePage is a page of the catalogue.
type CataloguePage struct {
	Items []exchange.CatalogueItem `json:"items"`
	Next  string                   `json:"next,omitempty"`
}

// cataloguePageJSON shows an item about rolls with match set and about empty. The released contract fixes the values
// of about, so a client generated from it could not read any page that had another.
type cataloguePageJSON struct {
	Items []catalogueItemJSON `json:"items"`
	Next  string              `json:"next,omitempty"`
}

type catalogueItemJSON struct {
	exchange.CatalogueItem
	Match bool `json:"match,omitempty"`
}

// MarshalJSON writes the page as the contract describes it.
func (p CataloguePage) MarshalJSON() ([]byte, error) {
	out := cataloguePageJSON{Items: make([]catalogueItemJSON, len(p.Items)), Next: p.Next}
	for i, item := range p.Items {
		out.Items[i] = catalogueItemJSON{item, item.IsMatch()}
		if item.IsMatch() {
			out.Items[i].About = []exchange.SubjectKind{}
		}
	}
	return json.Marshal(out)
}

// UnmarshalJSON is the inverse of MarshalJSON.
func (p *CataloguePage) UnmarshalJSON(raw []byte) error {
	var in cataloguePageJSON
	if err := json.Unmarshal(raw, &in); err != nil {
		return err
	}
	*p = CataloguePage{Items: make([]exchange.CatalogueItem, len(in.Items)), Next: in.Next}
	for i, item := range in.Items {
		if item.Match {
			item.About = []exchange.SubjectKind{exchange.Roll}
		}
		p.Items[i] = item.CatalogueItem
	}
	return nil
}
