/**
 * {@code kontiki kv bench}: benchmarks an etcd-compatible server, or compares two in interleaved
 * rounds. The command's thread starts and ends each round; requests and responses are handled on
 * the connections' event loops.
 */
@org.jspecify.annotations.NullMarked
package kontiki.bench.kv;
