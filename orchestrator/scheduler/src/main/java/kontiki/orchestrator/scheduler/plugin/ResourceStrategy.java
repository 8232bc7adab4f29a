package kontiki.orchestrator.scheduler.plugin;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Resources;

/**
 * Scores nodes by their resource utilization.
 *
 * @param shape a piecewise linear function from utilization to a score of 0 to {@link
 *     ScorePlugin#MOST}
 * @param weights the weight of each scored resource
 */
public record ResourceStrategy(List<Point> shape, Map<String, Integer> weights) {
  /** The score at a utilization, given in percent. */
  public record Point(int use, int score) {}

  private static final Map<String, Integer> EACH = Map.of("cpu", 1, "memory", 1);

  /** Prefers the least utilized node. */
  public static final ResourceStrategy LEAST_ALLOCATED = least(EACH);

  public ResourceStrategy {
    shape = List.copyOf(shape);
    weights = Map.copyOf(weights);
  }

  public static ResourceStrategy least(Map<String, Integer> weights) {
    return new ResourceStrategy(List.of(new Point(0, 100), new Point(100, 0)), weights);
  }

  /** Prefers the most utilized node, so that other nodes can be scaled down. */
  public static ResourceStrategy most(Map<String, Integer> weights) {
    return new ResourceStrategy(List.of(new Point(0, 0), new Point(100, 100)), weights);
  }

  long score(PodInfo pod, NodeInfo node) {
    long sum = 0;
    long all = 0;
    for (Map.Entry<String, Integer> one : weights.entrySet()) {
      String resource = one.getKey();
      long wanted = pod.comparable().amount(resource);
      long there = node.allocatable().amount(resource);
      boolean counts = there > 0 && (wanted > 0 || EACH.containsKey(resource));
      if (counts) {
        long used = Resources.sum(node.comparable().amount(resource), wanted);
        sum += one.getValue() * (used > there ? worst() : at(used, there));
        all += one.getValue();
      }
    }
    return all == 0 ? 0 : sum / all;
  }

  /** Returns the score of a node whose requests exceed its allocatable resources. */
  private long worst() {
    return shape.getLast().score();
  }

  private long at(long used, long there) {
    double use = 100.0 * used / there;
    Point before = shape.getFirst();
    for (Point next : shape) {
      if (use <= next.use()) {
        int width = next.use() - before.use();
        return width == 0
            ? next.score()
            : (long)
                (before.score() + (next.score() - before.score()) * (use - before.use()) / width);
      }
      before = next;
    }
    return before.score();
  }
}
