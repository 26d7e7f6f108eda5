name: Bug report
description: The library, the agent or a command does not do what the manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        If you have found a vulnerability, report it privately instead: *Security*, then *Report a vulnerability*.

        The commands below query the agent on `localhost:3001`. For a node inside your service, add `--addr` with the URL of its HTTP handler, as `docs/observability.md` describes.

        Their output can contain the names, addresses and tags of your members. Remove what must not become public.
  - type: textarea
    id: what-happened
    attributes:
      label: What happened
      description: Say what you did, what you expected, and what you saw instead. A short program that shows the bug helps most.
    validations:
      required: true
  - type: textarea
    id: version
    attributes:
      label: Output of version
      description: Run `npm exec --no -- longbow-mesh version` in your project, or `longbow-mesh version` beside an agent.
      render: text
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of doctor
      description: Run `longbow-mesh doctor`, if possible while the problem lasts. If the agent does not start, add `--offline`.
      render: text
  - type: textarea
    id: why
    attributes:
      label: Output of why
      description: If a member was suspected or declared dead, run `longbow-mesh why` with the name of that member.
      render: text
