/**
 * Turns the arguments of a method into requests, after checking them against the limits.
 *
 * <pre>
 * Requests        builds the operation for one key, and the request of a scan
 * RangeRequests   checks and builds the ranges of deletes and transactions
 * ExpiryRequests  builds and checks the requests for lifetimes and leases
 * WriteOptions    checks the bounds and reports of a transaction's writes
 * FirstRows       reads the first rows of a range, from as many pages as they need
 * Utf8            encodes text, and refuses what UTF-8 cannot hold
 * PublicApi       declares the methods of the gRPC API
 * RetriedCall     ends a future with the outcome of a repeated request
 * </pre>
 */
package io.flotilla.client.request;
