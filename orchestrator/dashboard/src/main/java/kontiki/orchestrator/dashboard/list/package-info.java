/** Live lists of every kind: list and watch, health, sorting and search. */
@NullMarked
package kontiki.orchestrator.dashboard.list;

import org.jspecify.annotations.NullMarked;
