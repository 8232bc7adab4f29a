/** Runs the members of a chaos run in containers, using Testcontainers. */
@org.jspecify.annotations.NullMarked
package kontiki.chaos.container;
