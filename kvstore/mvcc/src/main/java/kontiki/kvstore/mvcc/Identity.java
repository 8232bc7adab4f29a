package kontiki.kvstore.mvcc;

/**
 * The authenticated caller of a request.
 *
 * @param user the user name, which need not exist
 * @param revision the {@link AuthState} revision at authentication, or 0 for an anonymous caller
 */
public record Identity(String user, long revision) {
  public static final Identity NOBODY = new Identity("", 0);
}
