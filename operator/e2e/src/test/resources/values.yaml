# All pods of the tests share two cores.
operator: {resources: {requests: {cpu: 20m}}}
workers: {resources: {requests: {cpu: 20m}}}
store: {resources: {requests: {cpu: 20m}}}
