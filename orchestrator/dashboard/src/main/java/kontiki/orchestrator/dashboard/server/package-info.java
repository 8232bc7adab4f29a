/** The HTTP server: sessions, static files, requests and responses. */
@NullMarked
package kontiki.orchestrator.dashboard.server;

import org.jspecify.annotations.NullMarked;
