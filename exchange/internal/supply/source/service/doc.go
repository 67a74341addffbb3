// Package service reads records from a department's HTTP service, whose requests and responses the configuration
// describes. It handles logins, gateway signatures and paging.
package service
