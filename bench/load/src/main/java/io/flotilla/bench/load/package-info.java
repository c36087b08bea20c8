/**
 * Drives a cluster with a chosen mix of operations and measures throughput and latency.
 *
 * <pre>
 * LoadRun, LoadConfig               preload, warm up, measure; the options
 * ├ Preload, StoredValues           writes every key once; checks those of an earlier run
 * ├ Slots, Pace                     outstanding operations; when each starts
 * │ └ Caller, Recording             one client; the history of all
 * ├ Workload                        describes a load, and names the presets
 * │ ├ Mix, Step, Distribution       the shares of operations; one of them; how keys are chosen
 * │ ├ KeyChooser, Zipfian, Inserts  choose the next key
 * │ ├ KeyPairs, Balances            the keys of a transaction; transfers
 * │ └ KeyNames, Values, ValueSizes  make keys and values
 * ├ Target, Protocol                the system under load and the way to it
 * │ ├ ClientTarget, Crowd           by the client library; many clients
 * │ └ UnaryTarget, EtcdTarget       Flotilla or etcd by plain gRPC
 * │   └ UnaryCalls                  sends those calls
 * └ Tally, ProcessorTime, Progress  outcomes, CPU time, progress reports
 *   └ Backlog, Misses               whether an open loop falls behind; whether keys are gone
 * EndlessLoad                       a closed loop whose caller keeps the time, as JMH does
 * WarmUp, RateSearch, Trials        wait for a steady speed; find a rate; what they measure with
 * Gate                              whether an open loop has kept its rate and its p99
 * Findings, Conclusion, LoadPage    all results; their verdict; both as HTML
 * ├ Trial, LoadReport, ClientUse    one measured load; its figures; how busy the client was
 * └ Baseline, ResultJson, Host      compares with saved results; their form; where they ran
 * </pre>
 */
package io.flotilla.bench.load;
