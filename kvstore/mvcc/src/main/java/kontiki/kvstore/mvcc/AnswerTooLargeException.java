package kontiki.kvstore.mvcc;

/** Thrown when a range response would exceed the per-response memory limit. Has no stack trace. */
public final class AnswerTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public AnswerTooLargeException(long limitBytes) {
    super(
        "the response is larger than "
            + limitBytes
            + " bytes, the server's memory limit for one range: paginate with limit, or use"
            + " RangeStream",
        null,
        false,
        false);
  }
}
