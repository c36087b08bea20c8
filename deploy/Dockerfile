# Builds the container image on any system that has Docker. The tar.gz is the build context, and contains this file:
#   docker build -t flotilla:VERSION -f flotilla-VERSION/deploy/Dockerfile - < flotilla-VERSION.tar.gz
# With --build-arg BASE=IMAGE, any Linux image with glibc, bash and Java 25 or later on its PATH can be the base.
ARG BASE=eclipse-temurin:25-jre-noble

FROM $BASE AS release
USER 0
COPY flotilla-* /opt/flotilla/
# A server does not need the Java libraries for applications.
RUN rm -r /opt/flotilla/maven

FROM $BASE
USER 0
COPY --from=release /opt/flotilla /opt/flotilla
ENV PATH=/opt/flotilla/bin:$PATH LANG=C.UTF-8
WORKDIR /
# The link tells the start script that it runs in a container. The configuration is that of flotilla-image.tar.
RUN java --version && java=$(readlink -f "$(command -v java)") && ln -s "${java%/bin/java}" /opt/flotilla/runtime \
 && echo flotilla:x:10001:10001::/var/lib/flotilla:/bin/sh >>/etc/passwd && echo flotilla:x:10001: >>/etc/group \
 && mkdir /etc/flotilla /var/lib/flotilla && chown 10001:10001 /var/lib/flotilla \
 && sed '/^redis:/,/^$/d; /^# For three hosts/,$d' /opt/flotilla/conf/flotilla.yaml >/etc/flotilla/flotilla.yaml \
 && printf 'listen:\n  redis: 127.0.0.1:7401\n  redis-cluster: 127.0.0.1:7501\n' >>/etc/flotilla/flotilla.yaml
# The first command writes the class archive for faster starts, in the background. A container could not write it.
RUN flotilla --version && while [ -e /opt/flotilla/lib/*.lock ]; do sleep 1; done

USER 10001:10001
VOLUME /var/lib/flotilla
EXPOSE 7101 7201 7301 7401 7501
ENTRYPOINT ["/opt/flotilla/bin/flotilla"]
CMD ["server", "--config", "/etc/flotilla/flotilla.yaml", "--log-to-stderr"]
