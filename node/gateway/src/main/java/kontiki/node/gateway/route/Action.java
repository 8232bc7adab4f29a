package kontiki.node.gateway.route;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** What a route does with its requests. */
public sealed interface Action {

  /**
   * A backend and its weight.
   *
   * @param changes for this backend only, applied after those of the route
   */
  record Share(int weight, Backend backend, Changes changes) {
    public Share(int weight, Backend backend) {
      this(weight, backend, Changes.NONE);
    }
  }

  /**
   * Rejects every request, so that no wider route serves it.
   *
   * @param reason one line for the client, without cluster internals
   */
  record Refuse(int status, String reason) implements Action {}

  /** Forwards each request to one of the backends. */
  record Forward(
      List<Share> shares,
      Changes changes,
      Timeouts timeouts,
      Rewrite rewrite,
      Optional<Affinity> affinity)
      implements Action {
    public Forward {
      shares = List.copyOf(shares);
    }

    public Forward(List<Share> shares, Changes changes, Timeouts timeouts) {
      this(shares, changes, timeouts, Rewrite.NONE, Optional.empty());
    }

    public Forward(List<Share> shares, Changes changes) {
      this(shares, changes, Timeouts.DEFAULT);
    }

    /** Returns an action that forwards requests unchanged to one backend. */
    public static Forward to(Backend backend) {
      return new Forward(List.of(new Share(1, backend)), Changes.NONE);
    }

    /** Picks a backend by weight, using a random number. Returns empty if all weights are zero. */
    Optional<Share> draw(int lot) {
      long all = 0;
      for (Share share : shares) {
        all += share.weight();
      }
      long left = all == 0 ? 0 : Math.floorMod(lot, all);
      for (Share share : shares) {
        if (left < share.weight()) {
          return Optional.of(share);
        }
        left -= share.weight();
      }
      return Optional.empty();
    }
  }

  /** Redirects to a URL with variables. */
  record RedirectTo(int status, Template url, boolean keepsQuery) implements Action {
    String location(RequestHead request, PathRule path) {
      List<String> groups = path.groups(request.readings());
      return keepsQuery ? url.expandWithQuery(request, groups) : url.expand(request, groups);
    }
  }

  /** Redirects the client. Empty components keep their values from the request. */
  record Redirect(
      int status,
      Optional<String> scheme,
      Optional<String> host,
      OptionalInt port,
      Optional<PathChange> path,
      List<Changes.HeaderChange> headers)
      implements Action {

    /** Creates a redirect without header changes. */
    public Redirect(
        int status,
        Optional<String> scheme,
        Optional<String> host,
        OptionalInt port,
        Optional<PathChange> path) {
      this(status, scheme, host, port, path, List.of());
    }

    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    /** Returns the URL to redirect to. */
    String location(RequestHead request, String target) {
      String to = scheme.orElse(request.secure() ? "https" : "http");
      int usual = to.equals("https") ? HTTPS : HTTP;
      int where = port.orElse(usual);
      return to
          + "://"
          + host.orElse(request.host())
          + (where == usual ? "" : ":" + where)
          + path.map(change -> change.applyToTarget(target)).orElse(target);
    }
  }
}
