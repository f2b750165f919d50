# After mvn -Pquick package: docker build -t berth packaging/distribution
FROM eclipse-temurin:25-jre
ARG VERSION=0.1.0-SNAPSHOT
ADD target/berth-$VERSION.tar.gz /opt
RUN ln -s /opt/berth-$VERSION/bin/berth /usr/local/bin/berth
# The caches only shorten the start, and not every Java runtime can make them.
RUN /opt/berth-$VERSION/bin/berth-archive-classes || true
USER 65532:65532
ENTRYPOINT ["berth"]
