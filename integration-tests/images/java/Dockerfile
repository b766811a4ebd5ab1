FROM outbox-standin/debian:local

RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends openjdk-25-jre-headless \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*
