/** Delegates the authentication and authorization of requests to the API server. */
@NullMarked
package kontiki.orchestrator.component.auth;

import org.jspecify.annotations.NullMarked;
