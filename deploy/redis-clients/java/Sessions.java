import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;

/** Spring Session in two servers at different nodes, which serve one visitor in turns. */
final class Sessions<S extends Session> {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final List<SessionRepository<S>> servers;
  private String id;

  private Sessions(List<SessionRepository<S>> servers) {
    this.servers = servers;
    S session = servers.get(0).createSession();
    session.setAttribute("user", "ada");
    session.setAttribute("visits", 0);
    servers.get(0).save(session);
    id = session.getId();
  }

  /** A thread that the caller starts. */
  static Thread visits(int firstPort, int secondPort, Path stop) {
    RedisTemplate<String, Object> first = template(firstPort);
    var sessions =
        new Sessions<>(
            List.of(
                new RedisSessionRepository(first),
                new RedisSessionRepository(template(secondPort))));
    sessions.expire(first);
    return new Contest("Spring Session", stop).inRounds(sessions::visit);
  }

  private static RedisTemplate<String, Object> template(int port) {
    var connections = new LettuceConnectionFactory(JavaClients.HOST, port);
    connections.start();
    var template = new RedisTemplate<String, Object>();
    template.setConnectionFactory(connections);
    template.setKeySerializer(RedisSerializer.string());
    template.setHashKeySerializer(RedisSerializer.string());
    template.afterPropertiesSet();
    return template;
  }

  /** The repository hides an expired session by itself, so this looks at the key. */
  private void expire(RedisTemplate<String, Object> store) {
    S session = servers.get(0).createSession();
    session.setMaxInactiveInterval(Duration.ofSeconds(2));
    servers.get(0).save(session);
    String key = "spring:session:sessions:" + session.getId();
    JavaClients.expect(true, store.hasKey("spring:session:sessions:" + id));
    for (int i = 0; i < 200 && store.hasKey(key); i++) {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    JavaClients.expect(false, store.hasKey(key));
  }

  /** Each visit also changes the id, as a login does. */
  private void visit(int round) {
    LockSupport.parkNanos(PAUSE.toNanos());
    SessionRepository<S> server = servers.get(round % 2);
    S session = server.findById(id);
    JavaClients.expect("ada", session.getAttribute("user"));
    JavaClients.expect(round, session.getAttribute("visits"));
    session.setAttribute("visits", round + 1);
    String old = id;
    id = session.changeSessionId();
    server.save(session);
    JavaClients.expect(null, server.findById(old));
  }
}
