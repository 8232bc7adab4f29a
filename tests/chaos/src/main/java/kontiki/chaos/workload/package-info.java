/** The client workloads of a chaos run. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.workload;
