package misuse

import (
	"errors"
	"fmt"
	"slices"
)

// Thresholds configures the rules. A field that is zero takes its default. A rule fires when its count reaches the
// threshold.
type Thresholds struct {
	Disabled []Rule `yaml:"disabled,omitempty"`

	SubjectsPerMinute     int `yaml:"subjects_per_minute,omitempty"`
	SubjectsPerTenMinutes int `yaml:"subjects_per_ten_minutes,omitempty"`
	CasesPerFiveMinutes   int `yaml:"cases_per_five_minutes,omitempty"`
	// SubjectsPerHour applies to an operator without history. For the others the hourly threshold is UsualFactor
	// times their usual peak, and at least half of SubjectsPerHour.
	SubjectsPerHour int `yaml:"subjects_per_hour,omitempty"`
	UsualFactor     int `yaml:"usual_factor,omitempty"`

	SubjectsPerCase  int `yaml:"subjects_per_case,omitempty"`
	NoRecordSubjects int `yaml:"no_record_subjects,omitempty"`
	NoRecordPercent  int `yaml:"no_record_percent,omitempty"`
	Denials          int `yaml:"denials,omitempty"`
	CasesPerSubject  int `yaml:"cases_per_subject,omitempty"`
	NewPairCases     int `yaml:"new_pair_cases,omitempty"`
	DormantDays      int `yaml:"dormant_days,omitempty"`
	RevealsPerHour   int `yaml:"reveals_per_hour,omitempty"`
	RereadDays       int `yaml:"reread_days,omitempty"`
	UnknownCaseScore int `yaml:"unknown_case_score,omitempty"`

	// The hours are China time, from 1 to 24.
	NightEnds     int `yaml:"night_ends,omitempty"`
	WorkStarts    int `yaml:"work_starts,omitempty"`
	WorkEnds      int `yaml:"work_ends,omitempty"`
	NightStarts   int `yaml:"night_starts,omitempty"`
	NightCases    int `yaml:"night_cases,omitempty"`
	OffHoursCases int `yaml:"off_hours_cases,omitempty"`
}

type setting struct {
	key                 string
	value               *int
	preset, least, most int
}

func (t *Thresholds) settings() []setting {
	return []setting{
		{"subjects_per_minute", &t.SubjectsPerMinute, 12, 2, 1000},
		{"subjects_per_ten_minutes", &t.SubjectsPerTenMinutes, 30, 2, 1000},
		{"cases_per_five_minutes", &t.CasesPerFiveMinutes, 10, 2, 1000},
		{"subjects_per_hour", &t.SubjectsPerHour, 120, 2, 1000},
		{"usual_factor", &t.UsualFactor, 4, 2, 100},
		{"subjects_per_case", &t.SubjectsPerCase, 9, 2, 1000},
		{"no_record_subjects", &t.NoRecordSubjects, 6, 2, 100},
		{"no_record_percent", &t.NoRecordPercent, 60, 1, 100},
		{"denials", &t.Denials, 2, 1, 100},
		{"cases_per_subject", &t.CasesPerSubject, 4, 2, 1000},
		{"new_pair_cases", &t.NewPairCases, 3, 1, 1000},
		{"dormant_days", &t.DormantDays, 60, 7, 1000},
		{"reveals_per_hour", &t.RevealsPerHour, 10, 2, 1000},
		{"reread_days", &t.RereadDays, 6, 2, 90},
		{"unknown_case_score", &t.UnknownCaseScore, 14, 5, 1000},
		{"night_ends", &t.NightEnds, 6, 1, 24},
		{"work_starts", &t.WorkStarts, 7, 1, 24},
		{"work_ends", &t.WorkEnds, 20, 1, 24},
		{"night_starts", &t.NightStarts, 22, 1, 24},
		{"night_cases", &t.NightCases, 1, 1, 1000},
		{"off_hours_cases", &t.OffHoursCases, 2, 1, 1000},
	}
}

// WithDefaults returns t with the default in each field that is zero.
func (t Thresholds) WithDefaults() Thresholds {
	for _, s := range t.settings() {
		if *s.value == 0 {
			*s.value = s.preset
		}
	}
	return t
}

// Check reports every setting that is out of range, by its configuration key.
func (t Thresholds) Check() error {
	t = t.WithDefaults()
	var errs []error
	for _, s := range t.settings() {
		if *s.value < s.least || *s.value > s.most {
			errs = append(errs, fmt.Errorf("flags.%s is %d: want %d to %d, or omit it for %d",
				s.key, *s.value, s.least, s.most, s.preset))
		}
	}
	if hours := []int{t.NightEnds, t.WorkStarts, t.WorkEnds, t.NightStarts}; !slices.IsSorted(hours) {
		errs = append(errs, fmt.Errorf(
			"flags: night_ends, work_starts, work_ends and night_starts are %v: want them in ascending order", hours))
	}
	for _, r := range t.Disabled {
		if !slices.Contains(Rules(), r) {
			errs = append(errs, fmt.Errorf("flags.disabled: unknown rule %q: want one of %v", r, Rules()))
		}
	}
	return errors.Join(errs...)
}
