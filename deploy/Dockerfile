# In the root of the repository:
#   npm pack && docker build -f deploy/Dockerfile -t slotmesh .
# A new node warms up with half the CPU time of Node.js 20: see docs/internals/measurements.md.
FROM node:26-slim

# OpenShift runs the image as a random user of the group 0.
RUN --mount=type=bind,target=/context \
    npm install --global --no-audit /context/slotmesh-*.tgz \
    && npm cache clean --force \
    && install -d -o node -g 0 -m 775 /var/lib/slotmesh
COPY deploy/slotmesh.conf /etc/slotmesh/
COPY deploy/slotmesh-container /usr/local/bin/

# glibc then returns large buffers to the OS, which lowers the peak of memory: see docs/deployment.md.
ENV MALLOC_MMAP_THRESHOLD_=131072

# The user `node`. Kubernetes needs the number to check runAsNonRoot.
USER 1000:1000
VOLUME /var/lib/slotmesh
EXPOSE 6379 16379
HEALTHCHECK --timeout=10s CMD ["slotmesh-container", "live"]
CMD ["slotmesh-container", "start"]
