package plugin

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/plan/importer"
)

func newImport(s *cli.Session) *cobra.Command {
	o := importer.New(s)
	cmd := &cobra.Command{
		Use:   "import [nodepool/NAME | -f PATH --nodes N] > FILE",
		Short: "Write a scenario for the simulator from manifests or from the cluster",
		Long: "Write a scenario that `simulate` runs as it is. Its list spec.assumptions says what is not\n" +
			"counted, left out or assumed, and every result shows that list.\n\n" +
			"As in `plan`, the workloads come from -f or -k, or else from the cluster, which is not changed.\n" +
			"If no flag starts any pods, the cluster doubles. But a cluster that is imported without any flag\n" +
			"for an event, a login or a mirror gets an empty timeline.\n\n" +
			"With --anonymize, every name (namespaces, workloads, images, registries, pools,\n" +
			"zones) is replaced by a hash with a random salt that is not stored.\n" +
			"Numbers, sizes and the alphabetical order of names are kept.",
		Example: s.Examples("simulate import -f manifests/ --nodes 40 --grow-to 200 > friday.yaml",
			"simulate import --replace-nodes --outage quay.io --login > upgrade.yaml", "simulate import --anonymize --name monday > monday.yaml"),
		Args:    o.Args,
		PreRunE: o.Complete,
		RunE: func(cmd *cobra.Command, _ []string) error {
			source, err := o.Read(cmd.Context())
			if err != nil {
				return err
			}
			o.Manifests.PrintNotes()
			drafted, err := source.Draft(o.Plan)
			if err != nil {
				return err
			}
			o.NoteIdleSettlements(drafted)
			text := drafted.YAML()
			if _, err := s.Env.Out.Write(text); err != nil {
				return err
			}
			if _, err = drafted.Decode(); err == nil {
				err = importer.CheckFile(text)
			}
			return errors.Join(err, source.Mistakes)
		},
	}
	o.AddFlags(cmd)
	return cmd
}
