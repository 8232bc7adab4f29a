/** Authentication by token, password and certificate. The state machine decides authorization. */
@NullMarked
package kontiki.kvstore.server.auth;

import org.jspecify.annotations.NullMarked;
