package kontiki.pki.transport;

/**
 * @deprecated use {@link InsecureHttpClient}
 */
@Deprecated
public final class UnprovenClient extends InsecureHttpClient
    implements HttpRequester, AutoCloseable {}
