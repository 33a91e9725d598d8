# In a checkout of the repository, because the npm package lacks the sources:
#
#   docker build -t quorate -f deploy/Dockerfile .
FROM node:26-slim AS build
WORKDIR /quorate
COPY . .
RUN npm ci

FROM node:26-slim
COPY --from=build /quorate/package.json /opt/quorate/
COPY --from=build /quorate/dist /opt/quorate/dist
# `quorate/model-checker` imports these.
COPY --from=build /quorate/node_modules/@noble /opt/quorate/node_modules/@noble
COPY --from=build /quorate/node_modules/@exodus /opt/quorate/node_modules/@exodus
# `quorate audit` compares steps with the specification.
COPY --from=build /quorate/tla /opt/quorate/tla
# A new volume gets the owner of this directory.
RUN ln -s /opt/quorate/dist/cli/main.js /usr/local/bin/quorate \
  && install -d -m 700 -o node -g node /data
USER node
# Under a small memory limit, V8 would take a tiny young generation, which slows down writes.
ENV NODE_OPTIONS=--max-semi-space-size=16
ENV QUORATE_DATA_DIR=/data
VOLUME /data
EXPOSE 8101 9101
ENTRYPOINT ["quorate"]
CMD ["serve"]
