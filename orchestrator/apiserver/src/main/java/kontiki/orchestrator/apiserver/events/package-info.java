/** Keeps events on the API server's disk after they expire in the datastore, and searches them. */
@NullMarked
package kontiki.orchestrator.apiserver.events;

import org.jspecify.annotations.NullMarked;
