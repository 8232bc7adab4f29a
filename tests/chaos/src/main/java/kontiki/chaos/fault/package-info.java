/** Schedules faults and injects them into a store. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.fault;
