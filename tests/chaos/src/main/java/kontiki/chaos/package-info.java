/** Chaos testing: injects faults into a cluster and checks its guarantees. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos;
