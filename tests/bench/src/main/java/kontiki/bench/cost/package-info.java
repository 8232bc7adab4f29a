/**
 * {@code kontiki kv bench cost}: runs generated cases on several etcd-compatible servers at two
 * sizes, and compares their CPU time, memory and disk use. See docs/development/cost-comparison.md.
 */
@org.jspecify.annotations.NullMarked
package kontiki.bench.cost;
