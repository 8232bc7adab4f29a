/** Runs a multi-member store as real processes on this host. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.cluster;
