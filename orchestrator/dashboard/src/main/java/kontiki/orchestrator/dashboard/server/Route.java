package kontiki.orchestrator.dashboard.server;

import java.io.IOException;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.transport.streams.WebSocketConnection;

/**
 * What a path below /api/ does. api.d.ts describes each. Handlers run on a virtual thread of their
 * own, and report a failure with ApiException or IllegalArgumentException.
 */
public sealed interface Route {
  /** Returns whether the route can change the cluster, so that --read-only must refuse it. */
  boolean writes();

  /** A GET request. The handler returns a record, whose null components are left out. */
  record Query(Function<Parameters, Object> handler) implements Route {
    @Override
    public boolean writes() {
      return false;
    }
  }

  /** A POST request with a JSON body. */
  record Action(Function<JsonObject, Object> handler) implements Route {
    @Override
    public boolean writes() {
      return true;
    }
  }

  /** A WebSocket, which is closed when the handler returns. */
  record Socket(boolean writes, SocketHandler handler) implements Route {}

  /** Serves one WebSocket. */
  @FunctionalInterface
  interface SocketHandler {
    void serve(Parameters parameters, WebSocketConnection page)
        throws IOException, InterruptedException;
  }
}
