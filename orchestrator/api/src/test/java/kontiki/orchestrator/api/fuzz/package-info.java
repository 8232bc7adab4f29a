/**
 * Fuzz tests for all code that parses client input. Each test checks an invariant that holds for
 * any input. The normal build replays the inputs under {@code src/test/resources}, one directory
 * per test. See {@code docs/development/testing.md} for how to search for new ones.
 */
package kontiki.orchestrator.api.fuzz;
