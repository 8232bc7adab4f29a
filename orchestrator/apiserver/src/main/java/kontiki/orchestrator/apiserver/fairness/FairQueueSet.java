package kontiki.orchestrator.apiserver.fairness;

import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fair queuing for one priority level. Shuffle sharding deals each flow a few queues (its hand)
 * based on its hash, so a flood fills only its own hand and another flow most likely has an
 * unaffected queue. The next request comes from the queue that has received the least service,
 * measured in seats times time.
 *
 * <p>Pure: the time is passed as an argument. Not thread-safe.
 *
 * @param <T> the caller's attachment to a ticket
 */
final class FairQueueSet<T> {
  /** The assumed duration of a request until it finishes, as in Kubernetes. */
  static final long ESTIMATED_SERVICE_NANOS = 3_000_000;

  private final QueuingConfig config;
  private final List<Queue<T>> queues;
  private int waiting;

  /** The highest service that a queue had at a dispatch. Newly active queues start here. */
  private long virtualTime;

  /**
   * The queuing configuration of a priority level.
   *
   * @param count the number of queues
   * @param handSize the number of queues that one flow may use
   * @param lengthLimit the maximum number of requests in one queue
   */
  record QueuingConfig(int count, int handSize, int lengthLimit) {
    QueuingConfig {
      if (count < 1 || handSize < 1 || handSize > count || lengthLimit < 1) {
        throw new IllegalArgumentException(
            "queues=" + count + " handSize=" + handSize + " queueLengthLimit=" + lengthLimit);
      }
    }
  }

  private static final class Queue<T> {
    final ArrayDeque<Ticket<T>> tickets = new ArrayDeque<>();
    int seatsWaiting;
    int seatsInUse;
    long service;
  }

  /** A queued request, which holds its seats once dispatched. */
  static final class Ticket<T> {
    final int seats;
    final T waiter;
    private final Queue<T> queue;
    private long startNanos;

    private Ticket(int seats, T waiter, Queue<T> queue) {
      this.seats = seats;
      this.waiter = waiter;
      this.queue = queue;
    }
  }

  FairQueueSet(QueuingConfig config) {
    this.config = config;
    this.queues = Stream.generate(() -> new Queue<T>()).limit(config.count()).toList();
  }

  /** Returns the number of queued requests. */
  int waiting() {
    return waiting;
  }

  /** Enqueues a request by its flow's 64-bit hash. Returns null if the flow's queues are full. */
  @Nullable Ticket<T> enqueue(long flowHash, int seats, T waiter) {
    Queue<T> queue = shortestQueue(flowHash);
    if (queue.tickets.size() >= config.lengthLimit()) {
      return null;
    }
    if (queue.tickets.isEmpty()) {
      // An idle queue does not accumulate credit.
      queue.service = Math.max(queue.service, virtualTime);
    }
    Ticket<T> ticket = new Ticket<>(seats, waiter, queue);
    queue.tickets.add(ticket);
    queue.seatsWaiting += seats;
    waiting++;
    return ticket;
  }

  /** Returns the queue in the flow's hand with the fewest seats waiting or in use. */
  private Queue<T> shortestQueue(long flowHash) {
    int[] hand = dealHand(flowHash);
    Queue<T> best = queues.get(hand[0]);
    for (int card : hand) {
      Queue<T> queue = queues.get(card);
      if (queue.seatsWaiting + queue.seatsInUse < best.seatsWaiting + best.seatsInUse) {
        best = queue;
      }
    }
    return best;
  }

  /** Deals distinct queue indexes. Every hand is equally likely. */
  int[] dealHand(long flowHash) {
    int[] hand = new int[config.handSize()];
    long left = flowHash;
    for (int dealt = 0; dealt < hand.length; dealt++) {
      int remainingQueues = config.count() - dealt;
      int card = (int) Long.remainderUnsigned(left, remainingQueues);
      left = Long.divideUnsigned(left, remainingQueues);
      // The cards dealt so far are sorted; skip each one that is not greater.
      int at = 0;
      while (at < dealt && hand[at] <= card) {
        card++;
        at++;
      }
      System.arraycopy(hand, at, hand, at + 1, dealt - at);
      hand[at] = card;
    }
    return hand;
  }

  /**
   * Dispatches and returns the next request, or null if there is none or it does not fit. A request
   * that needs more seats than the limit runs alone.
   *
   * @param inUse the number of occupied seats
   */
  @Nullable Ticket<T> poll(int inUse, int limit, long now) {
    Queue<T> next = null;
    for (Queue<T> queue : queues) {
      if (!queue.tickets.isEmpty() && (next == null || queue.service < next.service)) {
        next = queue;
      }
    }
    if (next == null || !fits(next.tickets.getFirst().seats, inUse, limit)) {
      return null;
    }
    Ticket<T> ticket = next.tickets.removeFirst();
    waiting--;
    virtualTime = Math.max(virtualTime, next.service);
    next.service += ticket.seats * ESTIMATED_SERVICE_NANOS;
    next.seatsWaiting -= ticket.seats;
    next.seatsInUse += ticket.seats;
    ticket.startNanos = now;
    return ticket;
  }

  static boolean fits(int seats, int inUse, int limit) {
    return inUse + seats <= limit || inUse == 0;
  }

  /** Finishes a dispatched request and charges its queue for the actual duration. */
  void finish(Ticket<T> ticket, long now) {
    Queue<T> queue = ticket.queue;
    queue.seatsInUse -= ticket.seats;
    queue.service += ticket.seats * (now - ticket.startNanos - ESTIMATED_SERVICE_NANOS);
  }

  /**
   * Removes a request from its queue.
   *
   * @return false if it has already been dispatched
   */
  boolean cancel(Ticket<T> ticket) {
    if (!ticket.queue.tickets.remove(ticket)) {
      return false;
    }
    ticket.queue.seatsWaiting -= ticket.seats;
    waiting--;
    return true;
  }
}
