/** Delegates the authentication and authorization of requests to the API server. */
@NullMarked
package kontiki.orchestrator.client.auth;

import org.jspecify.annotations.NullMarked;
