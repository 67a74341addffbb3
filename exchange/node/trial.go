package node

import "xinqiao/exchange/node/internal/editing/policydraft"

// TrialMatter is a matter for a trial; its Draft method adds what the matter needs to the trial's files.
type TrialMatter = policydraft.TrialMatter
