package itemdesk

import (
	"encoding/json"
	"testing"
	"time"

	"xinqiao/exchange/internal/oversight/offer"
)

func TestUnusedUploads(t *testing.T) {
	var u waitingUpload
	const ofRelease040 = `{"ID":"a","Item":"civil/x","File":"x.csv","Sum":"00","Reports":[{"Rows":3,` +
		`"Findings":[{"Line":2}],"Profile":{"Questions":[{"zh":"问"}]}}],"Returned":null,"Key":"k","Base":"b"}`
	if err := json.Unmarshal([]byte(ofRelease040), &u); err != nil || u.Revision != nil || u.Comparison != nil {
		t.Fatalf("%+v, %v", u, err)
	}
	now := time.Now()
	u.Due = now.Add(time.Hour)
	returned := u
	returned.Returned = &offer.Act{Time: now}
	revision := u
	revision.Revision = &offer.Revision{}
	for name, c := range map[string]struct {
		upload       waitingUpload
		at           time.Time
		reason, want offer.Outcome
	}{
		"waiting or signed":       {u, now, "", ""},
		"superseded":              {u, now, offer.Superseded, offer.Superseded},
		"expired, then replaced":  {u, now.Add(2 * time.Hour), offer.Superseded, offer.Expired},
		"returned, then removed":  {returned, now, offer.Discarded, offer.Returned},
		"a revision is no upload": {revision, now, offer.Discarded, ""},
	} {
		list := c.upload.appendIfUnused(nil, c.reason, c.at)
		list = c.upload.appendIfUnused(list, c.reason, c.at)
		if c.want == "" && list != nil || c.want != "" && (len(list) != 1 || list[0].Outcome != c.want) {
			t.Errorf("%s: %+v", name, list)
		}
	}
}
