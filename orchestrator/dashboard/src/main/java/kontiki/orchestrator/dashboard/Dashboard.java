package kontiki.orchestrator.dashboard;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import kontiki.orchestrator.dashboard.change.ActionRunner;
import kontiki.orchestrator.dashboard.change.ObjectHistory;
import kontiki.orchestrator.dashboard.change.Timeline;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.list.ListRoute;
import kontiki.orchestrator.dashboard.object.EventsRoute;
import kontiki.orchestrator.dashboard.object.ObjectGraphReader;
import kontiki.orchestrator.dashboard.object.ObjectRoute;
import kontiki.orchestrator.dashboard.object.TreeRoute;
import kontiki.orchestrator.dashboard.object.WhyRoute;
import kontiki.orchestrator.dashboard.overview.ClusterRoute;
import kontiki.orchestrator.dashboard.overview.ControlPlaneRoute;
import kontiki.orchestrator.dashboard.overview.OverviewRoute;
import kontiki.orchestrator.dashboard.overview.UsageRoute;
import kontiki.orchestrator.dashboard.problems.ProblemsRoute;
import kontiki.orchestrator.dashboard.server.RequestHandler;
import kontiki.orchestrator.dashboard.server.Route;
import kontiki.orchestrator.dashboard.server.Sessions;
import kontiki.orchestrator.dashboard.stream.LogsRoute;
import kontiki.orchestrator.dashboard.stream.TerminalRoute;
import kontiki.pki.transport.TlsServer;

/** A running dashboard: its listener on loopback, and its routes. Thread-safe. */
public final class Dashboard implements AutoCloseable {
  private final Sessions sessions;
  private final ListRoute lists;
  private final OverviewRoute overview;
  private final TlsServer server;

  /**
   * Starts listening.
   *
   * @param port 0 for any free port
   */
  public Dashboard(ClusterAccess cluster, int port) throws IOException {
    this.sessions = new Sessions(cluster.clock());
    this.lists = new ListRoute(cluster);
    this.overview = new OverviewRoute(cluster);
    this.server =
        TlsServer.builder()
            .listenPlain(new InetSocketAddress("127.0.0.1", port))
            .http(new RequestHandler(sessions, routes(cluster), cluster.readOnly()))
            .start();
  }

  /** The routes below /api/, which api.d.ts describes. */
  private Map<String, Route> routes(ClusterAccess cluster) {
    Map<String, Route> routes = new HashMap<>();
    ObjectHistory history = new ObjectHistory(cluster);
    // Lists and summaries
    routes.put("cluster", new Route.Query(new ClusterRoute(cluster)::get));
    routes.put("list", new Route.Query(lists::get));
    routes.put("overview", new Route.Query(overview::get));
    routes.put("usage", new Route.Query(new UsageRoute(cluster)::get));
    routes.put("control-plane", new Route.Query(new ControlPlaneRoute(cluster)::get));

    // One object
    ObjectGraphReader graphs = new ObjectGraphReader(cluster);
    routes.put("problems", new Route.Query(new ProblemsRoute(cluster, history)::read));
    routes.put("object", new Route.Query(new ObjectRoute(cluster, history)::read));
    routes.put("events", new Route.Query(new EventsRoute(cluster, graphs)::read));
    routes.put("tree", new Route.Query(new TreeRoute(cluster, graphs)::read));
    routes.put("why", new Route.Query(new WhyRoute(cluster)::read));

    // Changes
    routes.put("history", new Route.Query(history::read));
    routes.put("timeline", new Route.Query(new Timeline(cluster)::read));
    routes.put("action", new Route.Action(new ActionRunner(cluster)::run));

    // Streams
    routes.put("logs", new Route.Socket(false, new LogsRoute(cluster)));
    routes.put("terminal", new Route.Socket(true, new TerminalRoute(cluster)));

    return routes;
  }

  public URI address() {
    return URI.create("http://127.0.0.1:" + server.addresses().getFirst().getPort() + "/");
  }

  /** Returns a link that works once. Its code is in the fragment, which browsers do not send. */
  public URI newLink() {
    return URI.create(address() + "#code=" + sessions.newCode());
  }

  @Override
  public void close() {
    server.close();
    lists.close();
    overview.close();
  }
}
