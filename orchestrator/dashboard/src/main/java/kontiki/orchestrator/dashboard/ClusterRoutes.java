package kontiki.orchestrator.dashboard;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.dashboard.change.ActionRunner;
import kontiki.orchestrator.dashboard.change.CreateRoute;
import kontiki.orchestrator.dashboard.change.DeletedVolumesRoute;
import kontiki.orchestrator.dashboard.change.ObjectHistory;
import kontiki.orchestrator.dashboard.change.Timeline;
import kontiki.orchestrator.dashboard.change.WorkloadTimelineRoute;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.editor.EditorRoutes;
import kontiki.orchestrator.dashboard.list.ListRoute;
import kontiki.orchestrator.dashboard.list.SearchRoute;
import kontiki.orchestrator.dashboard.object.EventsRoute;
import kontiki.orchestrator.dashboard.object.ObjectGraphReader;
import kontiki.orchestrator.dashboard.object.ObjectRoute;
import kontiki.orchestrator.dashboard.object.TreeRoute;
import kontiki.orchestrator.dashboard.object.VolumeUsageRoute;
import kontiki.orchestrator.dashboard.object.WhyRoute;
import kontiki.orchestrator.dashboard.overview.ClusterRoute;
import kontiki.orchestrator.dashboard.overview.ControlPlaneRoute;
import kontiki.orchestrator.dashboard.overview.OverviewRoute;
import kontiki.orchestrator.dashboard.overview.UsageRoute;
import kontiki.orchestrator.dashboard.problems.ProblemsRoute;
import kontiki.orchestrator.dashboard.reach.ReachRoute;
import kontiki.orchestrator.dashboard.server.Route;
import kontiki.orchestrator.dashboard.stream.LogsRoute;
import kontiki.orchestrator.dashboard.stream.TerminalRoute;

/** The routes of one cluster. They share no cache with those of another. Thread-safe. */
final class ClusterRoutes implements AutoCloseable {
  private final ClusterAccess cluster;
  private final ListRoute lists;
  private final OverviewRoute overview;
  private final Map<String, Route> byName;

  ClusterRoutes(ClusterAccess cluster) {
    this.cluster = cluster;
    this.lists = new ListRoute(cluster);
    this.overview = new OverviewRoute(cluster);
    this.byName = routes();
  }

  /** The routes below /api/, which api.d.ts describes. */
  private Map<String, Route> routes() {
    Map<String, Route> routes = new HashMap<>();
    ObjectHistory history = new ObjectHistory(cluster);
    // Lists and summaries
    routes.put("cluster", new Route.Query(new ClusterRoute(cluster)::get));
    routes.put("list", new Route.Query(lists::get));
    routes.put("search", new Route.Query(new SearchRoute(cluster)::read));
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
    routes.put("reach", new Route.Query(new ReachRoute(cluster)::read));

    // Changes
    routes.put("history", new Route.Query(history::read));
    routes.put("timeline", new Route.Query(new Timeline(cluster)::read));
    routes.put("workload-timeline", new Route.Query(new WorkloadTimelineRoute(cluster)::read));
    routes.put("volume-usage", new Route.Query(new VolumeUsageRoute(cluster)::read));
    routes.put("deleted-volumes", new Route.Query(new DeletedVolumesRoute(cluster)::read));
    routes.put("action", new Route.Action(new ActionRunner(cluster)::run));

    // The editor
    EditorRoutes editor = new EditorRoutes(cluster);
    routes.put("schema", new Route.Query(editor::describe));
    routes.put("validate", new Route.Action(editor::validate));
    routes.put("create", new Route.Action(new CreateRoute(cluster)::run));

    // Streams
    routes.put("logs", new Route.Socket(false, new LogsRoute(cluster)));
    routes.put("terminal", new Route.Socket(true, new TerminalRoute(cluster)));

    return routes;
  }

  Optional<Route> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  @Override
  public void close() {
    lists.close();
    overview.close();
    cluster.close();
  }
}
